apiVersion: v2
name: concordat
description: Byzantine-fault-tolerant coordination for swarms of agents, over NATS
type: application
version: 0.3.0
appVersion: '0.3.0'
# Pods of a StatefulSet know their index from 1.28 on.
kubeVersion: '>=1.28.0-0'
keywords: [consensus, byzantine-fault-tolerance, nats, agents]
