"""The mode `group_replication`, in which a MySQL group elects its primary by majority."""
