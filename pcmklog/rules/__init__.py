"""The rules, in a folder for each family and a module for each code; found by walking this package."""
