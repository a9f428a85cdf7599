"""Act on Kubernetes, and find its software on the control machine."""
