"""Operations of resources, their failures and outages, and where each resource runs."""
