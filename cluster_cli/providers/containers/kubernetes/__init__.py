"""Build the programs and images of Kubernetes for labs, which need no registry."""
