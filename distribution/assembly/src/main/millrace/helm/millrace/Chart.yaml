apiVersion: v2
name: millrace
description: A Millrace cluster with TLS and authentication
type: application
version: 0.2.0
kubeVersion: ">=1.27.0-0"
