---
argument_specs:
  main:
    short_description: Run the controller, the accounting and the REST API of Slurm
    options:
      slurm_controller_hosts: {type: list, elements: str, required: true, description: Host names of one or two controllers.}
      slurm_controller_state: {type: str, required: true, description: The directory with the state. Its parent is a mount point.}
      slurm_controller_database:
        type: dict
        required: true
        description: The host, port, schema and account of the accounting, and the name of the secret with the password.
      slurm_controller_nodes: {type: list, elements: str, required: true, description: The compute nodes. Others are deleted.}
      slurm_controller_is_first: {type: bool, description: Whether this node is the first of them.}
      slurm_controller_rest: {type: str, description: Address and port of the REST API; empty for none.}
      slurm_controller_certificate: {type: str, description: Directory with the combined.pem of the REST API.}
      slurm_controller_mail:
        type: dict
        description: The sender, server, port, user and tls for the mail of jobs, and the name of the secret in password.
      slurm_controller_refuses_mail: {type: bool, description: Whether to write the plugin that refuses jobs with mail.}
