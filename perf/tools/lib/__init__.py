"""The code that the tools share."""
