apiVersion: v2
name: beacon-endpoint
description: A bridge beside a service, or a broker beside its clients, which meet at a Beacon relay
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.30.0-0"
