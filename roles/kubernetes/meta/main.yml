---
galaxy_info:
  author: the cluster maintainers
  description: Sets up and changes Kubernetes with kubeadm
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
