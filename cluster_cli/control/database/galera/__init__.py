"""The mode `galera`, in which a group keeps running by itself as long as a majority of its nodes is available."""
