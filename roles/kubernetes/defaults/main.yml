---
kubernetes_node: "{{ inventory_hostname }}"
kubernetes_upgrade: false
kubernetes_builtin_network: true
kubernetes_programs: ""
kubernetes_helm: ""
kubernetes_checksums: []
kubernetes_archives: []
kubernetes_mirrors: {}
kubernetes_check_image: busybox:1.37
kubernetes_check_host: cluster-check.internal
kubernetes_corefile: ""
kubernetes_ingress_image: traefik:v3.7.1
kubernetes_ingress_nodes: []
kubernetes_ingress_arguments: []
kubernetes_balancers: []
kubernetes_manifests: []
kubernetes_charts: []
kubernetes_volumes: []
kubernetes_drain_seconds: 600
kubernetes_metrics_seconds: 0
