apiVersion: v2
name: mq
description: A durable message queue, replicated by Raft, over HTTP and Amazon SQS
type: application
# Both are the version of the project.
version: 0.13.0
appVersion: 0.13.0
# Earlier versions do not replace the volume claim of a waiting pod.
kubeVersion: ">=1.28.0-0"
