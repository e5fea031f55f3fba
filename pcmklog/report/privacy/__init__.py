"""What a bundle holds and no output may show."""
