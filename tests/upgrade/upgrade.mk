# The helper program of tests/upgrade/run.

tests: $(BUILD)/tests/journals

$(BUILD)/tests/journals: tests/upgrade/journals.c $(ARCHIVES)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) -MMD -MP $(ALL_LDFLAGS) -o $@ $< $(LIBS) $(PKG_LIBS)
