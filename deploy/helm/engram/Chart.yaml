apiVersion: v2
name: engram
description: The operator for Engram, a durable, Redis-compatible in-memory database
type: application
version: 0.5.0
appVersion: 0.5.0
# The CRD has validation rules.
kubeVersion: ">=1.29.0-0"
keywords: [redis, valkey, memorydb, database, operator]
