apiVersion: v2
name: concordat
description: Byzantine-fault-tolerant coordination for swarms of agents, over NATS
type: application
version: 0.7.0
appVersion: '0.7.0'
# The chart needs the pod index label, which StatefulSets set since Kubernetes 1.28.
kubeVersion: '>=1.28.0-0'
keywords: [consensus, byzantine-fault-tolerance, nats, agents]
