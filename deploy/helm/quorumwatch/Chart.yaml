apiVersion: v2
name: quorumwatch
description: Monitors clustered systems from every node for elections, split brain, lag, latency and clock skew
type: application
# deploy/kubernetes/render copies both from CMakeLists.txt.
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.25.0-0"
keywords: [monitoring, prometheus, etcd, kafka, postgresql, redis, split-brain, clock-skew]
