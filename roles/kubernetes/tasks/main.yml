---
- name: Look at the node
  cluster.core.kubernetes:
    step: look
    settings: "{{ __kubernetes_request }}"
    authority: "{{ __kubernetes_authority }}"

- name: Prepare the node
  ansible.builtin.import_tasks: node.yml

- name: Start the nodes that have joined
  cluster.core.kubernetes:
    step: start
    settings: "{{ __kubernetes_request }}"
    authority: "{{ __kubernetes_authority }}"

- name: Create the cluster, or remove its former members
  cluster.core.kubernetes:
    step: form
    settings: "{{ __kubernetes_request }}"

- name: Join the cluster
  cluster.core.kubernetes:
    step: join
    settings: "{{ __kubernetes_request }}"
    authority: "{{ __kubernetes_authority }}"

- name: Change the version, configuration and certificates, one node at a time
  cluster.core.kubernetes:
    step: maintain
    settings: "{{ __kubernetes_request }}"
    authority: "{{ __kubernetes_authority }}"

- name: Apply labels, manifests and charts, and drain nodes
  cluster.core.kubernetes:
    step: objects
    settings: "{{ __kubernetes_request }}"
    objects:
      own: "{{ lookup('cluster.core.template', 'objects.yml.j2') }}"
      ingress_nodes: "{{ kubernetes_ingress_nodes }}"
      manifests: "{{ kubernetes_manifests }}"
      charts: "{{ kubernetes_charts }}"
      drain_seconds: "{{ kubernetes_drain_seconds }}"
  when: __kubernetes_is_control_plane

- name: Renew certificates on time
  cluster.core.service_config:
    service: cluster-kubernetes-renew.timer
    restart_config: [/etc/systemd/system/cluster-kubernetes-renew.timer]
    reload: false
    canary: true
  when: __kubernetes_is_control_plane

- name: Report metrics
  cluster.core.service_config:
    service: cluster-kubernetes-metrics.timer
    restart_config: [/etc/systemd/system/cluster-kubernetes-metrics.timer]
    reload: false
    canary: true
  when: kubernetes_metrics_seconds > 0
