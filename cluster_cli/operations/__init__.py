"""Operations on a whole cluster, such as setting it up, removing it, backing it up and showing its status."""
