"""Rules about membership and messaging (MEM)."""
