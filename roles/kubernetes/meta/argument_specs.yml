---
argument_specs:
  main:
    short_description: Set up and change Kubernetes with kubeadm
    options:
      kubernetes_version: {type: str, required: true, description: The version for a new cluster or an upgrade.}
      kubernetes_control_plane: {type: list, elements: str, required: true, description: Names of the nodes of the control plane.}
      kubernetes_nodes:
        type: dict
        required: true
        description: For each node by name, its address, the subnet of its pods, its labels and taints, and whether it is drained.
      kubernetes_configuration:
        type: list
        elements: dict
        required: true
        description: ClusterConfiguration without a version, KubeletConfiguration and KubeProxyConfiguration, in this order.
      kubernetes_node: {type: str, description: Name of this node.}
      kubernetes_upgrade: {type: bool, description: Whether a node that has joined gets kubernetes_version.}
      kubernetes_builtin_network: {type: bool, description: Whether the role sets up the pod network.}
      kubernetes_programs: {type: str, description: 'URL or directory with the programs. If it is empty, those of a lab are built.'}
      kubernetes_helm: {type: str, description: URL or path of helm.}
      kubernetes_checksums: {type: list, elements: str, description: The accepted SHA-256 checksums of the programs.}
      kubernetes_archives: {type: list, elements: str, description: Directories on the control machine with images.}
      kubernetes_mirrors: {type: dict, description: The URL of a mirror for each registry.}
      kubernetes_check_image: {type: str, description: Image of BusyBox.}
      kubernetes_check_host: {type: str, description: Host name of the Ingress for verification.}
      kubernetes_corefile: {type: str, description: Replaces kubeadm's configuration of CoreDNS.}
      kubernetes_ingress_image: {type: str, description: Image of Traefik.}
      kubernetes_ingress_nodes: {type: list, elements: str, description: The nodes that run Traefik.}
      kubernetes_ingress_arguments: {type: list, elements: str, description: Further options of Traefik.}
      kubernetes_balancers: {type: list, elements: str, description: Addresses of the load balancers that may name a client's address.}
      kubernetes_manifests: {type: list, elements: str, description: Files and directories on the control machine.}
      kubernetes_charts:
        type: list
        elements: dict
        description: Releases, each with name, namespace, a local path or a chart, repository, version, and the file with its values.
      kubernetes_volumes: {type: list, elements: dict, description: 'Claims, each with name, namespace, and the path of a share.'}
      kubernetes_drain_seconds: {type: int, description: How long a drain waits while no pod leaves.}
      kubernetes_metrics_seconds: {type: int, description: Interval of the metrics; 0 for none.}
