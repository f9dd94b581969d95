import os

# Tests must not write to the user's cache directory. The tests of the cache turn it on, in a temporary directory.
os.environ["CONCORDAT_NO_EPOCH_CACHE"] = "1"
