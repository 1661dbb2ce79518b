# The helper program of tests/upgrade/run.

tests: $(BUILD)/tests/journals

$(BUILD)/tests/journals: tests/upgrade/journals.c $(ARCHIVES)
	@mkdir -p $(@D)
	$(Q)$(CC) $(CPPFLAGS) $(PKG_CFLAGS) $(CFLAGS) -MMD -MP $(LDFLAGS) -o $@ $< $(LIBS) $(PKG_LIBS)
