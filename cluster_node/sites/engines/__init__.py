"""Read and change the server of this node. There is one class for each combination of engine and mode."""
