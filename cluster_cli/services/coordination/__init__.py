"""Run coordination services (etcd and ZooKeeper), which hold locks and configuration."""
