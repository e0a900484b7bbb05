nodes: 2
sandbox: true
command: python3 {folder}/shop.py --listen :{port} --payments n2:{n2.port}
ready: http://{node}:{port}/health
keeps_data: true
