package dev.waggle.manager.adapter.rest;

import jakarta.enterprise.inject.Stereotype;
import jakarta.inject.Singleton;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a singleton REST resource. It keeps no request state: that comes as arguments, or through
 * injected proxies. An instance per request would add 5% to the server's work. {@code @Singleton}
 * alone does not define a bean, and a normal scope would need a no-argument constructor.
 */
@Stereotype
@Singleton
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RestResource {}
