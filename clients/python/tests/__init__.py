"""Tests that need no instance. Run them in the parent directory: python3 -m unittest"""
