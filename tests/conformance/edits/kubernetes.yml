---
kubernetes:
  - {set: {kubernetes.network.pods: 10.245.0.0/16}, refuses: running pods are cut off, live: true}
  - {set: {kubernetes.network.services: 10.97.0.0/16}, refuses: all Services and DNS stop working, live: true}
  - {set: {kubernetes.port: 8444}, refuses: moves the API, live: true}
  - {set: {kubernetes.network.node_subnets.n4: 10.244.200.0/24}, asks: kubernetes.network.node_subnets.n4, live: true}
  - {set: {kubernetes.network.plugin: none}, asks: kubernetes.network.plugin, live: true}
  - set: {kubernetes.workers.n4.taints: ["gpu=yes:NoExecute"], kubernetes.ingress.nodes: [n3]}
    asks: kubernetes.workers.n4.taints
    live: true
  - set: {kubernetes.kubeadm: "{kind: ClusterConfiguration, apiServer: {extraArgs: [{name: etcd-prefix, value: /other}]}}"}
    asks: kubernetes.kubeadm
  - {remove: [kubernetes, load_balancers, backup], asks: kubernetes}
