"""The files of a bundle as `pcmklog show` prints them: their list, the lines of one, or its differences."""
