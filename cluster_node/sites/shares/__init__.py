"""The part of the service for shares. One node of the following site keeps copying the files with rsync."""
