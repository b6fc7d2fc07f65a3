apiVersion: v2
name: lockstep
description: A distributed key-value store that speaks the etcd v3 API.
version: 0.10.0
# The image's tag: the version of the project that builds it.
appVersion: 0.10.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
