apiVersion: v2
name: waystation
description: Three Waystation nodes with TLS and access control. See tasks/kubernetes.md in the manual.
# installer/package.sh sets both versions.
version: 0.0.0
appVersion: 0.0.0
kubeVersion: ">= 1.27.0-0"
