"""The programs of LVS directors and of their real servers."""
