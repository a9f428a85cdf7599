---
argument_specs:
  main:
    short_description: Send files of a node to backup nodes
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
        description: Names in the certificates of backup nodes that may read the files.
      backup_files_certificate:
        type: path
        description: Directory with the node's certificate and key.
      backup_files_authority:
        type: path
        description: CA certificate that this node trusts.
      backup_files_sets:
        type: dict
        description: For each file set, by name, the absolute paths of its files and directories.
      backup_files_programs:
        type: dict
        description: For each set that consists of snapshots of a service, the module of cluster_node that writes and restores them.
