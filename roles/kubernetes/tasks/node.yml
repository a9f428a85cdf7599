---
- name: Install containerd
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'kubernetes',
                *(['kubernetes/control_plane'] if __kubernetes_is_control_plane else [])) }}

- name: Install the programs, and check kubeadm's configuration
  cluster.core.kubernetes:
    step: programs
    settings: "{{ __kubernetes_request }}"
    sources: "{{ __kubernetes_sources }}"
  register: __kubernetes_prepared

- name: Write the settings, the keys and the units
  cluster.core.managed_files:
    files: >-
      {{ __kubernetes_files + (lookup('cluster.core.template', 'files.json.j2') | from_json)
         + lookup('cluster.core.program', 'kubernetes.main', path=__kubernetes_program) }}

- name: Run containerd
  cluster.core.service_config:
    service: containerd
    restart_config: [/etc/containerd/config.toml]
    reload: false
    healthy: ctr version
    timeout: 60
    canary: true

- name: Import images
  cluster.core.kubernetes:
    step: images
    settings: "{{ __kubernetes_request }}"
    sources: "{{ __kubernetes_sources }}"

# It is never restarted, because that would stop the pods.
- name: Set up the pod network at boot, and stop the pods with the node
  cluster.core.service_config:
    service: cluster-pods

- name: Run kubelet
  cluster.core.service_config:
    service: kubelet
    restart_config: [/etc/systemd/system/kubelet.service]
    reload: false
