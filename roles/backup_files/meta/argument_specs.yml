---
argument_specs:
  main:
    short_description: Send a node's files to backup nodes
    options:
      backup_files_address:
        type: str
        description: Address to listen on.
      backup_files_port:
        type: int
        description: Port to listen on.
      backup_files_askers:
        type: list
        elements: str
        description: The backup nodes that may read the files, identified by the names in their certificates.
      backup_files_certificate:
        type: path
        description: Directory with the node's certificate and key.
      backup_files_authority:
        type: path
        description: CA certificate that this node trusts.
      backup_files_sets:
        type: dict
        description: Maps the name of each file set to the absolute paths of its files and directories. A path can have wildcards.
      backup_files_excludes:
        type: dict
        description: Maps the name of a file set to the patterns of the files and directories that it leaves out.
      backup_files_programs:
        type: dict
        description: For each set that backs up a service such as etcd, the cluster_node module that creates and restores its snapshots.
      backup_files_mounts:
        type: dict
        description: For each set whose file system moves between nodes, its mount point. Only the node that has it sends the files.
