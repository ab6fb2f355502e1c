"""The simulator is C++. The Python packages here run the models and the planted bugs."""
