---
galaxy_info:
  author: the cluster maintainers
  description: Runs the controller, the accounting and the REST API of Slurm
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
