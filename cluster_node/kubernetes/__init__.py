"""The programs of the role `kubernetes`. kubeadm, kubectl and helm do the work."""
