"""What changed, differs, is new and stands, for an incident or a span of time: `pcmklog evidence`."""
