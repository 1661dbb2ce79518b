# What tests/all needs of make.

# GOALS may use this Makefile's variables, such as $(UNIT_TESTS).
.PHONY: goals
goals:
	$(Q)$(MAKE) -s $(SUBMAKE_FLAGS) $(GOALS)

# With YOKE_CACHE, ccache stands in for the compilers. Relative paths let checkouts share the folder.
ifneq ($(YOKE_CACHE),)
export PATH := /usr/lib/ccache:$(PATH)
CACHE_FOLDER := $(shell realpath -m '$(YOKE_CACHE)')
export CCACHE_DIR ?= $(CACHE_FOLDER)/ccache
export CCACHE_BASEDIR ?= $(CURDIR)
export CCACHE_NOHASHDIR ?= 1
endif
