---
galaxy_info:
  author: the cluster maintainers
  description: Installs munge, the commands of Slurm, Open MPI and the users
  license: Apache-2.0
  min_ansible_version: '2.19'
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
