---
__kubernetes_program: /usr/local/lib/cluster/kubernetes
__kubernetes_command: /usr/bin/python3 -IB /usr/local/lib/cluster/kubernetes
__kubernetes_is_control_plane: "{{ kubernetes_node in kubernetes_control_plane }}"
__kubernetes_authority: "{{ lookup('cluster.core.secret', 'kubernetes_authority') }}"

__kubernetes_settings:
  node: "{{ kubernetes_node }}"
  control_plane: "{{ kubernetes_control_plane }}"
  nodes: "{{ kubernetes_nodes }}"
  endpoint: "{{ kubernetes_configuration[0]['controlPlaneEndpoint'] }}"
  pods: "{{ kubernetes_configuration[0]['networking']['podSubnet'] }}"
  services: "{{ kubernetes_configuration[0]['networking']['serviceSubnet'] }}"
  builtin_network: "{{ kubernetes_builtin_network }}"
  configuration: "{{ kubernetes_configuration }}"
__kubernetes_wishes:
  version: "{{ kubernetes_version }}"
  upgrade: "{{ kubernetes_upgrade }}"
  renew: "{{ certificates_to_renew | default([]) }}"
  start: >-
    {{ 'restore' if cluster_restore_follows | default(false) else 'empty' if 'kubernetes' in cluster_start_empty | default([])
       else 'lost' if 'kubernetes' in cluster_lost_stores | default([]) else '' }}
__kubernetes_request: "{{ __kubernetes_settings | combine(__kubernetes_wishes) }}"

__kubernetes_sources:
  programs: "{{ kubernetes_programs }}"
  checksums: "{{ kubernetes_checksums }}"
  needs_helm: "{{ kubernetes_charts | length > 0 }}"
  helm: "{{ kubernetes_helm if kubernetes_charts else '' }}"
  archives: "{{ kubernetes_archives }}"
  kinds: >-
    {{ (['control-plane'] if __kubernetes_is_control_plane else [])
       + (['ingress'] if kubernetes_node in kubernetes_ingress_nodes else []) }}

__kubernetes_files:
  - path: /etc/cluster/kubernetes.json
    content: "{{ __kubernetes_settings | to_nice_json }}\n"
    mode: '0600'
  - path: /etc/containerd/config.toml
    content: "{{ lookup('cluster.core.template', 'containerd.toml.j2') }}"
  - path: /etc/sysctl.d/70-cluster-kubernetes.conf
    content: "# Written by cluster.\nnet.ipv4.ip_forward = 1\n"
  # This file also tells the role base to stop containerd on a node that has left Kubernetes.
  - path: /etc/systemd/system/containerd.service.d/40-cluster.conf
    content: "# Written by cluster. Pods keep running while containerd restarts.\n[Service]\nKillMode=process\n"
  - path: /etc/systemd/system/kubelet.service
    content: "{{ lookup('cluster.core.template', 'kubelet.service.j2') }}"
  - path: /etc/systemd/system/cluster-pods.service
    content: "{{ lookup('cluster.core.template', 'pods.service.j2') }}"
  - path: /etc/cni/net.d/10-cluster.conflist
    content: "{{ lookup('cluster.core.template', 'network.json.j2') }}"
    state: "{{ 'present' if kubernetes_builtin_network else 'absent' }}"
  - path: /etc/kubernetes/manifests/.keep # kubelet complains every second without the directory
  - path: /etc/kubernetes/.removed-by-cluster-down
  - path: /opt/cluster-kubernetes/.removed-by-cluster-down
