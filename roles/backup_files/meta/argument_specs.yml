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
        description: For each set in a shared or moving file system, its mount point. Only a node that has it sends the files.
      backup_files_other_mounts:
        type: list
        elements: str
        description: Mount points whose backup is decided elsewhere. Any other mount below a set's paths makes its backup fail.
      backup_files_views:
        type: dict
        description: For each set that is read from a snapshot, the shell commands `create` and `remove`, and the snapshot's `path`.
      backup_files_objects:
        type: dict
        description: For each set of objects such as a bucket, the cluster_node module `program` and its `arguments`.
