# The helper programs of tests/upgrade/run.

UPGRADE_HELPERS := $(BUILD)/tests/journals $(BUILD)/tests/streams

tests: $(UPGRADE_HELPERS)

$(UPGRADE_HELPERS): $(BUILD)/tests/%: tests/upgrade/%.c $(ARCHIVES)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) -MMD -MP $(ALL_LDFLAGS) -o $@ $< $(LIBS) $(PKG_LIBS)
