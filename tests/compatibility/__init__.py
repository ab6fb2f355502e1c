"""Comparisons with Pacemaker, with its clients, and with the managers whose configurations Systole imports."""
