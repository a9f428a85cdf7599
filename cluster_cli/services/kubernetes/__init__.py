"""Kubernetes, set up by kubeadm."""
