apiVersion: v2
name: beacon-relay
description: Pairs the outbound connections of bridges and brokers, and moves bytes that it cannot decrypt
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.30.0-0"
