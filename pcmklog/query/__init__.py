"""Questions about an analysed bundle, a module or a folder for each command."""
