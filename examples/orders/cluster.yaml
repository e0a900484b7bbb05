# n1 takes the orders, and n2 the payments.
nodes: 2
command: python3 {folder}/shop.py --listen {ip}:{port} --payments {n2.ip}:{n2.peer_port}
peers_dial: port
keeps_data: true
ready: http://{ip}:{port}/health
