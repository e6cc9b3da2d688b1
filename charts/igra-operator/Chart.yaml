apiVersion: v2
name: igra-operator
description: Kubernetes operator for Kaspa threshold-signing groups
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.32.0-0"
keywords: [kaspa, multisig, operator]
